// Plan and apply, so that the real Terraform can run gcp/up.py and gcp/down.py. A resource is its configuration plus invented computed attributes.
package main

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-go/tfprotov5"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// decode returns the attributes of an object, or nil if the object is null.
func decode(schema *tfprotov5.Schema, encoded *tfprotov5.DynamicValue) (map[string]tftypes.Value, error) {
	value, err := encoded.Unmarshal(schema.ValueType())
	if err != nil || value.IsNull() {
		return nil, err
	}
	var attributes map[string]tftypes.Value
	err = value.As(&attributes)
	return attributes, err
}

// complete invents the computed attributes that our configurations read. They are constant, so that a second plan shows no change.
func complete(kind string, schema *tfprotov5.Schema, proposed *tfprotov5.DynamicValue) (*tfprotov5.DynamicValue, error) {
	attributes, err := decode(schema, proposed)
	if attributes == nil {
		return proposed, err
	}
	invented := map[string]string{"id": kind, "name": kind, "number": "123456789012", "address": "10.40.0.7"}
	var account string
	if id, found := attributes["account_id"]; found && id.As(&account) == nil {
		invented["email"] = account + "@example.iam.gserviceaccount.com"
		invented["member"] = "serviceAccount:" + invented["email"]
	}
	for _, attribute := range schema.Block.Attributes {
		if text, found := invented[attribute.Name]; found && attribute.Computed && attributes[attribute.Name].IsNull() {
			attributes[attribute.Name] = tftypes.NewValue(tftypes.String, text)
		}
	}
	result, err := tfprotov5.NewDynamicValue(schema.ValueType(), tftypes.NewValue(schema.ValueType(), attributes))
	return &result, err
}

func (s *server) ReadDataSource(_ context.Context, request *tfprotov5.ReadDataSourceRequest) (*tfprotov5.ReadDataSourceResponse, error) {
	state, err := complete(request.TypeName, s.schema.DataSourceSchemas[request.TypeName], request.Config)
	return &tfprotov5.ReadDataSourceResponse{State: state}, err
}

func (s *server) UpgradeResourceState(_ context.Context, request *tfprotov5.UpgradeResourceStateRequest) (*tfprotov5.UpgradeResourceStateResponse, error) {
	kind := s.schema.ResourceSchemas[request.TypeName].ValueType()
	value, err := request.RawState.Unmarshal(kind)
	if err != nil {
		return nil, err
	}
	state, err := tfprotov5.NewDynamicValue(kind, value)
	return &tfprotov5.UpgradeResourceStateResponse{UpgradedState: &state}, err
}

func (s *server) ReadResource(_ context.Context, request *tfprotov5.ReadResourceRequest) (*tfprotov5.ReadResourceResponse, error) {
	return &tfprotov5.ReadResourceResponse{NewState: request.CurrentState}, nil
}

func (s *server) PlanResourceChange(_ context.Context, request *tfprotov5.PlanResourceChangeRequest) (*tfprotov5.PlanResourceChangeResponse, error) {
	planned, err := complete(request.TypeName, s.schema.ResourceSchemas[request.TypeName], request.ProposedNewState)
	return &tfprotov5.PlanResourceChangeResponse{PlannedState: planned}, err
}

// ApplyResourceChange refuses to delete a resource with deletion_protection, as the real provider does.
func (s *server) ApplyResourceChange(_ context.Context, request *tfprotov5.ApplyResourceChangeRequest) (*tfprotov5.ApplyResourceChangeResponse, error) {
	prior, err := decode(s.schema.ResourceSchemas[request.TypeName], request.PriorState)
	if err != nil {
		return nil, err
	}
	deleted, err := request.PlannedState.IsNull()
	if protection, found := prior["deletion_protection"]; deleted && found && protection.Equal(tftypes.NewValue(tftypes.Bool, true)) {
		return nil, fmt.Errorf("cannot delete %s: deletion_protection is true", request.TypeName)
	}
	return &tfprotov5.ApplyResourceChangeResponse{NewState: request.PlannedState}, err
}
